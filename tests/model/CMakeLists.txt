# Files that were damaged or made to do harm. Its own program, as it replaces the global operators new and delete.
hippocrypt_test(model_hostile_test
  SOURCES hostile gguf/gguf_memory_test.cpp tokenizer/hostile_tokenizer_test.cpp ../support/allocation_meter.cpp
  LIBS model_text)
hippocrypt_test(model_math_test SOURCES math LIBS model_core)
hippocrypt_test(model_test SOURCES . LIBS model_text PkgConfig::PCRE2)
