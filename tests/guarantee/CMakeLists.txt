# The privacy guarantee, tested through the program as a user runs it.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script IN LISTS scripts)
  string(REGEX REPLACE ".*/(.*)_test.py" "\\1" name ${script})
  add_test(NAME Guarantee.${name} COMMAND Python3::Interpreter ${script} $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Guarantee.${name} PROPERTIES LABELS slow+privacy TIMEOUT 900 SKIP_REGULAR_EXPRESSION "skipped="
                       ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal)
endforeach()
add_test(NAME Guarantee.histories
         COMMAND ${PROJECT_SOURCE_DIR}/tests/support/with_package.sh ${CMAKE_CURRENT_BINARY_DIR}/dp_accounting
                 dp_accounting==0.6.0 ${CMAKE_CURRENT_SOURCE_DIR}/random_histories.py $<TARGET_FILE:hippocrypt>)
set_tests_properties(Guarantee.histories PROPERTIES LABELS slow+privacy TIMEOUT 900 SKIP_RETURN_CODE 77
                     ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal)
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator seeded_entropy)
