# The Python wheel: programs and data, with every library that they need, the C library and its loader included, so that
# they run on any distribution. python/hippocrypt/_program.py starts them through that loader.
install(TARGETS hippocrypt hippocrypt-server hippocrypt-aggregator COMPONENT wheel EXCLUDE_FROM_ALL)
hippocrypt_install_data(wheel EXCLUDE_FROM_ALL)
find_package(CURL REQUIRED)
install(CODE "
  file(REAL_PATH \"${CURL_LIBRARIES}\" curl)  # `model download` loads it, so no program names it
  file(GET_RUNTIME_DEPENDENCIES RESOLVED_DEPENDENCIES_VAR libraries LIBRARIES \"\${curl}\" EXECUTABLES
    \"$<TARGET_FILE:hippocrypt>\" \"$<TARGET_FILE:hippocrypt-server>\" \"$<TARGET_FILE:hippocrypt-aggregator>\")
  file(MAKE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}/lib\")
  file(COPY_FILE \"\${curl}\" \"\${CMAKE_INSTALL_PREFIX}/lib/libcurl.so.4\")
  foreach(library IN LISTS libraries)
    get_filename_component(name \"\${library}\" NAME)
    file(COPY_FILE \"\${library}\" \"\${CMAKE_INSTALL_PREFIX}/lib/\${name}\")  # a wheel has no links
  endforeach()
  get_filename_component(curl_folder \"\${curl}\" DIRECTORY)
  execute_process(COMMAND \"${PROJECT_SOURCE_DIR}/packaging/install_licences.py\"
    \"\${CMAKE_INSTALL_PREFIX}/licenses\" ${PROJECT_VERSION} ${CMAKE_CXX_COMPILER_VERSION} ${libgomp} \${libraries}
    \"\${curl_folder}/libcurl.so.4\" \"/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/gconv\"
    COMMAND_ERROR_IS_FATAL ANY)
  # The C library loads its character sets as modules, which other distributions keep elsewhere.
  file(COPY \"/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/gconv\" DESTINATION \"\${CMAKE_INSTALL_PREFIX}/lib\"
    PATTERN *.cache EXCLUDE)" COMPONENT wheel EXCLUDE_FROM_ALL)
hippocrypt_install_runtime(lib wheel EXCLUDE_FROM_ALL)
