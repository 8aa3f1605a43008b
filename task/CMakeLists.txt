# Every party links this library, so it holds nothing that reads notes or tokens.
hippocrypt_library(task_config VECTORIZED config/note_words.cpp config/word_selection.cpp
  COLD config generation/example_texts.cpp
  LIBS base PRIVATE PkgConfig::RE2 PkgConfig::UTF8PROC)
hippocrypt_library(task HOT codes heads/assertion_pooling.cpp heads/head_loss.cpp heads/link_pairs.cpp
  heads/case_head.cpp heads/head.cpp heads/word_head.cpp heads/mention_chain.cpp
  heads/mention_loss.cpp
  VECTORIZED names/context_matcher.cpp names/name_head.cpp names/name_matcher.cpp names/name_matches.cpp
  names/name_predictor.cpp
  COLD . LIBS task_config model_text notes PRIVATE privacy_deidentify PkgConfig::RE2 PkgConfig::UTF8PROC)
