# Arithmetic on public numbers and the statement of it, which every party links.
hippocrypt_library(privacy_accounting HOT accounting COLD statement LIBS base PRIVATE Eigen3::Eigen)

set(lists "")
foreach(name abbreviations census_first_names census_last_names cities drugs english_words eponyms first_names last_names
             medicines safe_words states corpus/development corpus/heldout)
  list(APPEND lists ${PROJECT_SOURCE_DIR}/data/deidentify/${name}.txt)
endforeach()
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp privacy/deidentify/embedded.hpp
  hippocrypt::privacy embedded_file ${lists})
hippocrypt_library(privacy_deidentify
  COLD deidentify ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp
  LIBS base PRIVATE notes PkgConfig::RE2 PkgConfig::EXPAT PkgConfig::UTF8PROC)
hippocrypt_library(privacy
  VECTORIZED dp_sgd/clipping.cpp
  HOT dp_sgd dp_forward token_cipher registry/note_tags.cpp registry/text_index.cpp
  COLD .
  LIBS base_sqlite privacy_accounting)
