# Studies as their coordinators and hospitals run them, with every party in a folder of its own.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script IN LISTS scripts)
  string(REGEX REPLACE ".*/(.*)_test.py" "\\1" name ${script})
  add_test(NAME Study.${name} COMMAND Python3::Interpreter ${script} $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Study.${name} PROPERTIES LABELS slow TIMEOUT 900
                       ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal:${PROJECT_SOURCE_DIR}/tests/guarantee)
endforeach()
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator hippocrypt-testing seeded_entropy)
