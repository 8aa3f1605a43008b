# What `cmake --install` copies. Programs find their data in ../share/hippocrypt, so that any prefix will do.

# hippocrypt_install(PROGRAM COMPONENT UNIT...): a program, its manual and completion, and the units that run it.
function(hippocrypt_install program component)
  list(JOIN ARGN " " units)
  install(TARGETS ${program} COMPONENT ${component})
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
