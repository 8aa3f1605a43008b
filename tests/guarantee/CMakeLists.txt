# The privacy guarantee, tested through the program as a user runs it.
file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
foreach(script IN LISTS scripts)
  string(REGEX REPLACE ".*/(.*)_test.py" "\\1" name ${script})
  add_test(NAME Guarantee.${name} COMMAND Python3::Interpreter ${script} $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Guarantee.${name} PROPERTIES LABELS slow+privacy TIMEOUT 900 SKIP_REGULAR_EXPRESSION "skipped="
                       ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal)
endforeach()
foreach(pair IN ITEMS histories:random origins:origin headlines:headline cohorts:cohort)
  string(REGEX MATCH "(.*):(.*)" pair ${pair})
  add_test(NAME Guarantee.${CMAKE_MATCH_1}
           COMMAND ${with_package} ${CMAKE_CURRENT_BINARY_DIR}/dp_accounting
                   dp_accounting==0.7.0 ${CMAKE_CURRENT_SOURCE_DIR}/${CMAKE_MATCH_2}_histories.py $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Guarantee.${CMAKE_MATCH_1} PROPERTIES LABELS slow+privacy TIMEOUT 900 SKIP_RETURN_CODE 77
                       RESOURCE_LOCK dp_accounting
                       ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal:${PROJECT_SOURCE_DIR}/tests/study)
endforeach()
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator seeded_entropy)
