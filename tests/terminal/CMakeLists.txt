# The program as a user runs it, against a mock of the Hugging Face Hub or on a pseudo-terminal.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script IN LISTS scripts)
  string(REGEX REPLACE ".*/(.*)_test.py" "\\1" name ${script})
  add_test(NAME Terminal.${name} COMMAND Python3::Interpreter ${script} $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Terminal.${name} PROPERTIES LABELS slow TIMEOUT 900)
endforeach()
set_tests_properties(Terminal.real_hub Terminal.packed_model PROPERTIES SKIP_REGULAR_EXPRESSION "skipped=")
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator hippocrypt-testing seeded_entropy)
