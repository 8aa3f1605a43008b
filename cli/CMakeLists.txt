find_package(CLI11 REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(CURL REQUIRED)

hippocrypt_program(hippocrypt SOURCES main.cpp LIBS cli_hospital)
hippocrypt_program(hippocrypt-aggregator SOURCES aggregator_main.cpp LIBS cli_common aggregator_process)
hippocrypt_program(hippocrypt-server SOURCES server/main.cpp LIBS cli_common cli_server)
set_target_properties(hippocrypt-server PROPERTIES RUNTIME_OUTPUT_DIRECTORY server)

hippocrypt_library(cli_server COLD server LIBS server_process)
hippocrypt_library(cli_common
  COLD config network/environment_proxy.cpp network/site_endpoints.cpp support
  LIBS federation_common net privacy_accounting text_encoding CLI11::CLI11 tomlplusplus::tomlplusplus
  PRIVATE PkgConfig::RE2)

# libcurl is loaded when a download begins, so only its headers are used here.
hippocrypt_library(cli_hub COLD hub LIBS cli_common model_files PRIVATE OpenSSL::Crypto ${CMAKE_DL_LIBS})
target_include_directories(cli_hub_cold SYSTEM PRIVATE ${CURL_INCLUDE_DIRS})

file(GLOB console_page CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/console/page/*)
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/console_asset.cpp cli/console/assets.hpp
  hippocrypt::cli console_asset ${console_page})
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/report_asset.cpp cli/report/html_parts.hpp
  hippocrypt::cli report_asset ${CMAKE_CURRENT_SOURCE_DIR}/report/report.css)
# The folders with flags come first, so that the second translation unit does without CLI11.
hippocrypt_library(cli_hospital
  COLD commands compare demo extraction session .
       ${CMAKE_CURRENT_BINARY_DIR}/console_asset.cpp ${CMAKE_CURRENT_BINARY_DIR}/report_asset.cpp
  LIBS cli_common cli_hub actors_hospital PRIVATE PkgConfig::CAIRO)
set_target_properties(cli_hospital_cold PROPERTIES UNITY_BUILD_BATCH_SIZE 76)

# The commit; a tree without git or without commits has none, which is no error. It is looked up
# again after every commit, checkout and pull.
find_package(Git QUIET)
set(commit "")
if(Git_FOUND)
  execute_process(COMMAND ${GIT_EXECUTABLE} describe --always --dirty
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET RESULT_VARIABLE failed)
  if(failed)
    set(commit "")
  endif()
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --git-path logs/HEAD
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE moves OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  get_filename_component(moves "${moves}" ABSOLUTE BASE_DIR ${PROJECT_SOURCE_DIR})
  if(EXISTS "${moves}" AND NOT IS_DIRECTORY "${moves}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${moves}")
  endif()
endif()
set_source_files_properties(support/version.cpp PROPERTIES COMPILE_DEFINITIONS HIPPOCRYPT_COMMIT="${commit}")
