# Also configurations are read with it, by parties that never see notes.
hippocrypt_library(text_encoding COLD reading/encoding.cpp LIBS base)
hippocrypt_library(notes COLD . LIBS text_encoding
  PRIVATE PkgConfig::ARCHIVE PkgConfig::EXPAT PkgConfig::GUMBO PkgConfig::LZMA PkgConfig::RE2
  PkgConfig::UTF8PROC PkgConfig::ZLIB)
