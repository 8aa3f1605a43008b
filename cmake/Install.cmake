# What `cmake --install` copies. Programs find their data in ../share/hippocrypt, so that any prefix will do.

# A distribution's C++ runtime may be older than the compiler's, so the compiler's is installed with the programs.
set(gcc_runtime "")
foreach(name libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=${name} OUTPUT_VARIABLE file OUTPUT_STRIP_TRAILING_WHITESPACE)
  list(APPEND gcc_runtime ${file})
endforeach()

# hippocrypt_install_runtime(FOLDER COMPONENT [EXCLUDE_FROM_ALL]): that runtime, without its debug information.
function(hippocrypt_install_runtime folder component)
  foreach(file IN LISTS gcc_runtime)
    cmake_path(GET file FILENAME name)
    file(REAL_PATH ${file} file)
    install(FILES ${file} DESTINATION ${folder} RENAME ${name} COMPONENT ${component} ${ARGN})
    install(CODE "execute_process(COMMAND \"${CMAKE_STRIP}\" --strip-unneeded
      \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/${name}\" COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${component} ${ARGN})
  endforeach()
endfunction()

# hippocrypt_install(PROGRAM COMPONENT UNIT...): a program, its runtime, manual and completion, and the units that run it.
function(hippocrypt_install program component)
  list(JOIN ARGN " " units)
  set(runtime lib/${program}/gcc)  # One level higher, CPack would take it for a public library.
  # The build has the path too. CMake would otherwise reserve room for it with empty entries, which mean the current folder.
  set_target_properties(${program} PROPERTIES INSTALL_RPATH $ORIGIN/../${runtime} BUILD_WITH_INSTALL_RPATH ON)
  install(TARGETS ${program} COMPONENT ${component})
  hippocrypt_install_runtime(${runtime} ${component})
  install(CODE "
    set(root \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")
    foreach(unit ${units})
      file(READ \"${PROJECT_SOURCE_DIR}/scripts/systemd/hippocrypt-\${unit}.service\" text)
      string(REPLACE /usr/local/bin \"\${CMAKE_INSTALL_PREFIX}/bin\" text \"\${text}\")
      message(STATUS \"Installing: \${root}/lib/systemd/system/hippocrypt-\${unit}.service\")
      file(WRITE \"\${root}/lib/systemd/system/hippocrypt-\${unit}.service\" \"\${text}\")
    endforeach()
    execute_process(COMMAND \"${PROJECT_SOURCE_DIR}/packaging/install_manual\" \"$<TARGET_FILE:${program}>\"
      \"\${root}/share\" COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${component})
endfunction()

# hippocrypt_install_data(COMPONENT [EXCLUDE_FROM_ALL]): models, notes and examples.
function(hippocrypt_install_data component)
  install(DIRECTORY data/model data/gaussian_model data/encoder data/no_encoder data/extraction data/hospitals
    data/questions data/referrals data/registry DESTINATION share/hippocrypt/data COMPONENT ${component} ${ARGN})
  install(PROGRAMS scripts/make_federation DESTINATION share/hippocrypt/scripts COMPONENT ${component} ${ARGN})
  install(PROGRAMS examples/nightly_omop.sh DESTINATION share/hippocrypt/examples COMPONENT ${component} ${ARGN})
  install(DIRECTORY ${PROJECT_BINARY_DIR}/examples/ DESTINATION share/hippocrypt/configs COMPONENT ${component} ${ARGN})
endfunction()

# The examples say how to run them, which differs once they are installed.
file(GLOB examples CONFIGURE_DEPENDS configs/*.toml configs/compare/*.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${examples})
foreach(example IN LISTS examples)
  file(READ ${example} text)
  string(REPLACE "scripts/run" "hippocrypt" text "${text}")
  file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/configs ${example})
  file(CONFIGURE OUTPUT examples/${name} CONTENT "${text}" @ONLY)
endforeach()

hippocrypt_install(hippocrypt hippocrypt join serve)
hippocrypt_install(hippocrypt-server server server)
hippocrypt_install(hippocrypt-aggregator aggregator aggregator)
hippocrypt_install_data(hippocrypt)
add_subdirectory(packaging/library)

# The same place in a build folder.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share)
file(CREATE_LINK ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/share/hippocrypt SYMBOLIC)

include(Packages)
include(Wheel)
