find_package(tomlplusplus REQUIRED)
find_package(CURL REQUIRED)

hippocrypt_library(app_aggregator COLD settings/network/aggregator_options.cpp LIBS app_common aggregator_process)

hippocrypt_sources(of_hospitals settings/network/hospital_servers.cpp settings/network/status_request.cpp
  pairing/hospital_pairing.cpp)

# Every party links this library, so it holds no client code.
hippocrypt_library(app_common
  COLD common settings
  LIBS federation_common net privacy_accounting text_encoding tomlplusplus::tomlplusplus
  PRIVATE PkgConfig::RE2 ${CMAKE_DL_LIBS})

# The blind server links this library too.
hippocrypt_library(app_pairing COLD pairing LIBS app_common)

# libcurl is loaded when a download begins, so only its headers are used here.
hippocrypt_library(app_hub COLD hub LIBS app_common model_files PRIVATE OpenSSL::Crypto ${CMAKE_DL_LIBS})
target_include_directories(app_hub_cold SYSTEM PRIVATE ${CURL_INCLUDE_DIRS})

hippocrypt_library(app_study COLD study LIBS app_hospital)

# The aggregator links this library too.
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/report_asset.cpp app/records/page/html_page.hpp
  hippocrypt::app report_asset ${CMAKE_CURRENT_SOURCE_DIR}/records/page/report.css)
hippocrypt_library(app_result
  COLD records/result records/page ${CMAKE_CURRENT_BINARY_DIR}/report_asset.cpp
       records/plot/chart_frame.cpp records/plot/epsilon_plot.cpp records/plot/svg_chart.cpp
  LIBS app_common)

hippocrypt_library(app_hospital
  COLD ${of_hospitals} records inference .
  LIBS app_common app_hub app_pairing app_result actors_hospital app_aggregator PRIVATE PkgConfig::CAIRO)
