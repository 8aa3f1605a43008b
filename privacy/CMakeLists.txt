# Arithmetic on public numbers and the statement of it, which every party links.
hippocrypt_library(privacy_accounting HOT accounting COLD statement LIBS base PRIVATE Eigen3::Eigen)
hippocrypt_library(privacy
  VECTORIZED dp_sgd/clipping.cpp dp_sgd/product_sum.cpp
  HOT dp_sgd dp_forward token_cipher registry/note_tags.cpp registry/text_index.cpp
  COLD .
  LIBS base_sqlite privacy_accounting)
