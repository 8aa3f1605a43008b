# The PyTorch engine. Tests that need PyTorch are skipped until scripts/setup-torch has run.
hippocrypt_program(locate_tokens SOURCES locate_tokens.cpp LIBS model_text)
hippocrypt_test(torch_test SOURCES . LIBS app_hospital LABELS slow TIMEOUT 900)
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
set(helpers ${PROJECT_SOURCE_DIR}/tests)
foreach(script IN LISTS scripts)
  string(REGEX REPLACE ".*/(.*)_test.py" "\\1" name ${script})
  add_test(NAME Torch.${name} COMMAND Python3::Interpreter ${script} $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Torch.${name} PROPERTIES LABELS slow TIMEOUT 1800 SKIP_RETURN_CODE 77
                       ENVIRONMENT PYTHONPATH=${helpers}/terminal:${helpers}/guarantee:${helpers}/study)
endforeach()
set_property(TEST Torch.tokenizers APPEND PROPERTY ENVIRONMENT LOCATE_TOKENS=$<TARGET_FILE:locate_tokens>)
hippocrypt_tests_run(locate_tokens hippocrypt hippocrypt-server hippocrypt-aggregator)
