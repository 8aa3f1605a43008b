# Debian packages: `cpack` in a build folder, or scripts/package.
set(CPACK_GENERATOR DEB)
set(CPACK_COMPONENTS_ALL hippocrypt server aggregator library dev)
set(CPACK_PACKAGE_NAME hippocrypt)
set(CPACK_PACKAGE_CONTACT "Hippocrypt developers <maintainers@hippocrypt.example>" CACHE STRING
    "Whom the packages name as their maintainer")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")  # CPack would name the machine that cross-compiles.
  set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
endif()
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, procps")  # The services reload with /bin/kill.
# `model download` loads libcurl when it runs, which dpkg-shlibdeps cannot see.
set(CPACK_DEBIAN_HIPPOCRYPT_PACKAGE_DEPENDS
  "${CPACK_DEBIAN_PACKAGE_DEPENDS}, ca-certificates, libcurl4t64 | libcurl4")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

# hippocrypt_package(COMPONENT NAME SECTION SUMMARY TEXT). Licences stay out of share/doc, which
# slim container images do not unpack.
function(hippocrypt_package component name section summary text)
  string(TOUPPER ${component} key)
  list(JOIN gcc_runtime " " runtime)
  install(CODE "
    execute_process(COMMAND \"${PROJECT_SOURCE_DIR}/packaging/install_documents\" ${name} ${PROJECT_VERSION}
      \"${CPACK_PACKAGE_CONTACT}\" \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share/doc/${name}\" COMMAND_ERROR_IS_FATAL ANY)
    execute_process(COMMAND \"${PROJECT_SOURCE_DIR}/packaging/install_licences.py\"
      \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share/licenses/${name}\" ${PROJECT_VERSION}
      ${CMAKE_CXX_COMPILER_VERSION} ${libgomp} ${runtime} COMMAND_ERROR_IS_FATAL ANY)"
    COMPONENT ${component})
  set(CPACK_DEBIAN_${key}_PACKAGE_NAME ${name} PARENT_SCOPE)
  set(CPACK_DEBIAN_${key}_PACKAGE_SECTION ${section} PARENT_SCOPE)
  set(CPACK_DEBIAN_${key}_DESCRIPTION "${summary}\n${text}" PARENT_SCOPE)
endfunction()

# hippocrypt_package_scripts(COMPONENT UNIT...): the scripts that set up a program's user, folders and service.
function(hippocrypt_package_scripts component)
  list(TRANSFORM ARGN REPLACE "^(.+)$" "hippocrypt-\\1.service" OUTPUT_VARIABLE units)
  list(JOIN units " " units)
  string(TOUPPER ${component} key)
  set(folder ${PROJECT_BINARY_DIR}/packaging/${CPACK_DEBIAN_${key}_PACKAGE_NAME})
  set(scripts "")
  foreach(script postinst prerm postrm)
    configure_file(packaging/debian/${script}.in ${folder}/${script} @ONLY
      FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
    list(APPEND scripts ${folder}/${script})
  endforeach()
  set(CPACK_DEBIAN_${key}_PACKAGE_CONTROL_EXTRA "${scripts}" PARENT_SCOPE)
endfunction()

hippocrypt_package(hippocrypt hippocrypt science "hospitals fine-tune a language model together"
"Each hospital trains on its own notes, with noise that hides every single
patient. An aggregator sees only the sum of the updates, and a blind server
multiplies encrypted data for machines that are too weak for the model.
.
This package has the program for hospitals and for simulating a whole
federation, a small model and examples.")
hippocrypt_package(server hippocrypt-server net "blind server of a Hippocrypt federation"
"It multiplies the hospitals' encrypted data by a language model's weights and
can read none of it.")
hippocrypt_package(aggregator hippocrypt-aggregator net "aggregator of a Hippocrypt federation"
"It waits for the hospitals of a run, sums their masked updates and sends out
the new adapter. It sees no text.")
hippocrypt_package_scripts(hippocrypt join serve)
hippocrypt_package_scripts(server server)
hippocrypt_package_scripts(aggregator aggregator)

get_target_property(abi hippocrypt_shared SOVERSION)
hippocrypt_package(library libhippocrypt${abi} libs "private federated fine-tuning of language models (library)"
"Programs use this library to plan, simulate and run differentially private
training, and to generate text with the result.")
hippocrypt_package(dev hippocrypt-dev libdevel "private federated fine-tuning of language models (headers)"
"The headers, the CMake package and example programs of the C++ library, for
aggregation strategies, note sources and metrics of your own.")
set(CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS "hippocrypt (= ${PROJECT_VERSION})")  # It has the library's data.
file(CONFIGURE OUTPUT packaging/shlibs CONTENT "libhippocrypt ${abi} libhippocrypt${abi} (>= ${PROJECT_VERSION})\n")
set(CPACK_DEBIAN_LIBRARY_PACKAGE_CONTROL_EXTRA ${PROJECT_BINARY_DIR}/packaging/shlibs)
set(CPACK_DEBIAN_DEV_PACKAGE_SHLIBDEPS OFF)
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS "libhippocrypt${abi} (= ${PROJECT_VERSION})")
set(CPACK_DEBIAN_DEV_PACKAGE_SUGGESTS "cmake, g++, libsqlite3-dev")

include(CPack)
