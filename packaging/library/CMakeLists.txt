# The shared library with the public API, its headers and its CMake package. It is linked from the programs' objects.
add_library(hippocrypt_shared SHARED $<TARGET_OBJECTS:app_hospital_cold>)
target_link_libraries(hippocrypt_shared PRIVATE hippocrypt_options app_hospital)
target_compile_features(hippocrypt_shared INTERFACE cxx_std_20)  # Programs for earlier releases need no change.
target_include_directories(hippocrypt_shared INTERFACE
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
set(exports ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_link_options(hippocrypt_shared PRIVATE LINKER:--version-script=${exports} LINKER:--no-undefined)
# Before version 1, a minor version may change the ABI. The library finds its data in ../share/hippocrypt.
set_target_properties(hippocrypt_shared PROPERTIES
  OUTPUT_NAME hippocrypt EXPORT_NAME hippocrypt LINKER_LANGUAGE CXX LINK_DEPENDS ${exports}
  VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}
  LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)

# The static OpenMP runtime of the programs is not position-independent, so the library takes the shared one.
get_target_property(runtime OpenMP::OpenMP_CXX INTERFACE_LINK_LIBRARIES)
list(TRANSFORM runtime REPLACE "^.*/libgomp\\.a$" "$<IF:$<STREQUAL:$<TARGET_PROPERTY:TYPE>,SHARED_LIBRARY>,gomp,\\0>")
set_target_properties(OpenMP::OpenMP_CXX PROPERTIES INTERFACE_LINK_LIBRARIES "${runtime}")

# A build of the programs alone can be installed too.
install(CODE "
  if(NOT EXISTS \"$<TARGET_FILE:hippocrypt_shared>\")
    message(STATUS \"Not installing the C++ library: the target hippocrypt_shared has not been built\")
    return()
  endif()" ALL_COMPONENTS)

install(TARGETS hippocrypt_shared EXPORT Hippocrypt LIBRARY DESTINATION lib COMPONENT library NAMELINK_COMPONENT dev)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/include/hippocrypt DESTINATION include COMPONENT dev)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples DESTINATION share/doc/hippocrypt-dev COMPONENT dev
  PATTERN build EXCLUDE PATTERN runs EXCLUDE)
install(EXPORT Hippocrypt NAMESPACE Hippocrypt:: FILE HippocryptTargets.cmake DESTINATION lib/cmake/Hippocrypt
  COMPONENT dev)

include(CMakePackageConfigHelpers)
# Programs that were written for an earlier minor version still compile.
write_basic_package_version_file(HippocryptConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES HippocryptConfig.cmake ${CMAKE_CURRENT_BINARY_DIR}/HippocryptConfigVersion.cmake
  DESTINATION lib/cmake/Hippocrypt COMPONENT dev)
