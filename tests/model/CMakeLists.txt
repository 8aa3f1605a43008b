# The model's templates for double and complex<double>, which only gradient checks need. Five of these files also define
# ordinary functions, and the linker takes those from model_core, which comes first.
set(templates core/norm core/ops core/rope core/weights linear/plain_oracle linear/trainable_oracle lora/lora_adapter lora/lora_tape
  lora/unit_gradient transformer/attention transformer/block transformer/chunked_softmax transformer/decoder
  transformer/head transformer/inner_norms transformer/kv_cache transformer/transformer)
list(TRANSFORM templates REPLACE ".+" "${PROJECT_SOURCE_DIR}/model/\\0.cpp")
hippocrypt_library(model_reference COLD ${templates} LIBS model_core)
target_compile_definitions(model_reference_cold PRIVATE HIPPOCRYPT_REFERENCE_SCALARS)
target_compile_options(model_reference_cold PRIVATE -Wno-unused-function)
target_link_options(model_reference INTERFACE LINKER:--allow-multiple-definition)

# Files that were damaged or made to do harm. Its own program, as it replaces the global operators new and delete.
hippocrypt_test(model_hostile_test COMPUTES
  SOURCES hostile gguf/gguf_memory_test.cpp tokenizer/hostile_tokenizer_test.cpp ../support/allocation_meter.cpp
  LIBS model_text)
hippocrypt_test(model_math_test COMPUTES SOURCES math LIBS model_core model_reference)
hippocrypt_test(model_test SOURCES . LIBS model_text PkgConfig::PCRE2)
