hippocrypt_library(model_files
  VECTORIZED files/gguf/ggml_blocks.cpp files/gguf/ggml_iq_blocks.cpp files/gguf/ggml_k_blocks.cpp files/safetensors.cpp
             files/gguf/gguf_writer.cpp files/tensor_values.cpp
  COLD files
  LIBS model_core PRIVATE PkgConfig::RE2)
# All that knows text. A blind server links none of it.
hippocrypt_library(model_text
  VECTORIZED inference/logits.cpp inference/pass_scheduler.cpp inference/sequence_writer.cpp inference/token_filter.cpp
  HOT tokenizer/added_tokens.cpp tokenizer/bpe_trainer.cpp tokenizer/encoder.cpp
      tokenizer/merge_table.cpp tokenizer/pieces tokenizer/token_index.cpp
      tokenizer/expression_splitter.cpp tokenizer/tokenizer.cpp
  COLD tokenizer inference source engine
  LIBS model_files PRIVATE PkgConfig::PCRE2 PkgConfig::UTF8PROC)
hippocrypt_library(model_core VECTORIZED . LIBS base)
# GCC 12 leaves loops scalar in which a comparison chooses a value, unless it need not keep floating-point traps.
target_compile_options(model_core_vectorized PRIVATE -fno-trapping-math)
set_target_properties(model_core_vectorized PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)

# One translation unit per instruction set; what it may contain is explained in exponential.hpp.
hippocrypt_kernels(core/column_kernels)
set_source_files_properties(core/row_kernels_avx2.cpp PROPERTIES COMPILE_OPTIONS "-mavx2")
set_source_files_properties(core/row_kernels_avx512.cpp PROPERTIES
  COMPILE_OPTIONS "-mavx512f;-mavx512dq;-mavx512vl;-mprefer-vector-width=512")
