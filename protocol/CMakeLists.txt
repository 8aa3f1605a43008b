hippocrypt_library(protocol_core HOT core LIBS crypto_core cereal::cereal)
hippocrypt_library(protocol_client
  VECTORIZED client/oracle_rows.cpp client/retry_tile.cpp
  COLD client
  LIBS protocol_core crypto_client model_core)
hippocrypt_library(protocol_server COLD . LIBS protocol_core crypto_server model_core)
