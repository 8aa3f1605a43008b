# Also configurations are read with it, by parties that never see notes.
hippocrypt_library(text_encoding COLD notes/reading/encoding.cpp LIBS base)
hippocrypt_library(notes COLD notes LIBS text_encoding
  PRIVATE PkgConfig::ARCHIVE PkgConfig::EXPAT PkgConfig::GUMBO PkgConfig::LZMA PkgConfig::RE2
  PkgConfig::UTF8PROC PkgConfig::ZLIB PkgConfig::ZSTD BZip2::BZip2)

# Every party links this library, so it holds nothing that reads notes or tokens.
hippocrypt_library(task_config VECTORIZED config/note_words.cpp config/word_selection.cpp
  COLD config generation/example_texts.cpp
  LIBS base PRIVATE PkgConfig::RE2 PkgConfig::UTF8PROC)
hippocrypt_library(task VECTORIZED names COLD . LIBS task_config model_text notes
  PRIVATE privacy_deidentify PkgConfig::RE2 PkgConfig::UTF8PROC)
