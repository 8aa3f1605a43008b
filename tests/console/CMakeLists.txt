# The console's routes, and its pages in a browser.
set(python ${with_package} ${CMAKE_CURRENT_BINARY_DIR}/selenium selenium,openpyxl)
foreach(script console api divided_table fields paired_run review_page study tasks term_list ways_out wizard)
  string(REPLACE console browser name ${script})
  add_test(NAME Console.${name} COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(Console.${name} PROPERTIES LABELS slow TIMEOUT 900 SKIP_RETURN_CODE 77
                       ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/terminal)
endforeach()
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator seeded_entropy)
