hippocrypt_library(crypto_client
  HEADERS aligned_words.hpp check_vectors.hpp exact_check.hpp hint_check.hpp rough_check.hpp
          one_time_secret.hpp pad_maker.hpp secret_access.hpp tile_cipher.hpp
          tile_kernels.hpp tile_pads.hpp token_scale.hpp
  SOURCES check_vectors.cpp exact_check.cpp hint_check.cpp rough_check.cpp
          one_time_secret.cpp pad_maker.cpp tile_cipher.cpp tile_kernels.cpp
          tile_kernels_portable.cpp tile_kernels_avx2.cpp tile_kernels_avx512.cpp tile_pads.cpp
          token_scale.cpp
  PUBLIC hippocrypt::base hippocrypt::crypto_core)
set_source_files_properties(tile_kernels_avx2.cpp PROPERTIES
  COMPILE_OPTIONS "${HIPPOCRYPT_AVX2_OPTIONS}")
set_source_files_properties(tile_kernels_avx512.cpp PROPERTIES
  COMPILE_OPTIONS "${HIPPOCRYPT_AVX512_OPTIONS}")
set_source_files_properties(exact_check.cpp rough_check.cpp tile_cipher.cpp tile_kernels_portable.cpp
  PROPERTIES COMPILE_OPTIONS "-O3")  # vector loops
