hippocrypt_library(protocol_core HOT protocol/core LIBS crypto_core cereal::cereal)
hippocrypt_library(protocol_client
  VECTORIZED protocol/client/oracle_rows.cpp protocol/client/retry_tile.cpp
  COLD protocol/client
  LIBS protocol_core crypto_client model_core)
hippocrypt_library(protocol_server COLD protocol LIBS protocol_core crypto_server model_core)

hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/adapter_script.cpp federation/adapter/adapter_record.hpp
  hippocrypt::federation adapter_script ${PROJECT_SOURCE_DIR}/python/adapter/mentions.py
  ${PROJECT_SOURCE_DIR}/python/adapter/note_structure.py ${PROJECT_SOURCE_DIR}/python/adapter/labels.py)
hippocrypt_library(federation_common
  VECTORIZED aggregator/strategies/updates.cpp secagg/common/fixed_point.cpp secagg/common/mask.cpp
             secagg/common/shamir.cpp common/parts/second_moments.cpp common/parts/output_part.cpp
  COLD adapter aggregator/strategies common evaluation optimizer report secagg/common
       ${CMAKE_CURRENT_BINARY_DIR}/adapter_script.cpp
  LIBS protocol_core model_files privacy_accounting task_config PRIVATE Eigen3::Eigen PkgConfig::RE2)
hippocrypt_library(federation_journal COLD journal LIBS base_sqlite federation_common)
hippocrypt_library(federation_aggregator
  VECTORIZED secagg/aggregator/masked_sum.cpp
  COLD aggregator secagg/aggregator
  LIBS federation_journal)
hippocrypt_library(federation_server COLD server LIBS federation_common protocol_server crypto_gpu)
hippocrypt_library(federation_client
  VECTORIZED client/features/packed_rows.cpp client/features/whitening.cpp client/features/answer_features.cpp
             client/training/output_gradients.cpp
  HOT client/data/note_digest.cpp client/data/note_tagging.cpp
  COLD client plan secagg/client session
  LIBS federation_journal task privacy privacy_deidentify protocol_client PRIVATE Eigen3::Eigen PkgConfig::RE2)
