# Fuzz targets (libFuzzer, clang): cmake --preset fuzz && cmake --build --preset fuzz, then
# build/fuzz/tests/fuzz/NAME -max_total_time=60 [FOLDER OF SAMPLES].
function(hippocrypt_fuzzer name)
  cmake_parse_arguments(ARG "" "" "LIBS" ${ARGN})
  add_executable(${name} ${name}.cpp)
  target_link_libraries(${name} PRIVATE hippocrypt_options ${ARG_LIBS})
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
endfunction()

hippocrypt_fuzzer(tokenizer_json_fuzz LIBS model_text)
hippocrypt_fuzzer(adapter_config_fuzz LIBS model_files)
hippocrypt_fuzzer(gguf_fuzz LIBS model_files)
hippocrypt_fuzzer(safetensors_fuzz LIBS model_files)
hippocrypt_fuzzer(deidentify_fuzz LIBS privacy_deidentify)
hippocrypt_fuzzer(i2b2_fuzz LIBS privacy_deidentify)
hippocrypt_fuzzer(table_fuzz LIBS notes)
hippocrypt_fuzzer(container_fuzz LIBS notes)
hippocrypt_fuzzer(markup_fuzz LIBS notes)
hippocrypt_fuzzer(health_fuzz LIBS notes)
