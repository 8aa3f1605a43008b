# Each folder is compiled with the library of the core that it extends, because a library of its own would be one more
# unit to compile. So the linker finds what the core's interfaces declare wherever it finds their callers.
hippocrypt_extend(notes COLD annotations formats registry)
hippocrypt_extend(task
  VECTORIZED heads/names/context_matcher.cpp heads/names/name_head.cpp heads/names/name_matcher.cpp
             heads/names/name_predictor.cpp
  HOT terms heads/assertion_pooling.cpp heads/case_head.cpp heads/head.cpp heads/head_loss.cpp heads/link_pairs.cpp
      heads/mention_chain.cpp heads/mention_loss.cpp heads/word_head.cpp
  COLD classification extraction heads)
hippocrypt_extend(app_hospital COLD deidentify/files drafting pipeline review writers)
hippocrypt_extend(cli_console COLD commands/review_routes.cpp)
hippocrypt_extend(cli_hospital COLD commands)

set(lists "")
foreach(name abbreviations census_first_names census_last_names cities drugs english_words eponyms first_names last_names
             medicines safe_words states corpus/development corpus/heldout)
  list(APPEND lists ${PROJECT_SOURCE_DIR}/data/deidentify/${name}.txt)
endforeach()
hippocrypt_embed(${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp clinical/deidentify/embedded.hpp
  hippocrypt::privacy embedded_file ${lists})
hippocrypt_library(privacy_deidentify
  COLD deidentify ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp
  LIBS base PRIVATE notes PkgConfig::RE2 PkgConfig::EXPAT PkgConfig::UTF8PROC)
