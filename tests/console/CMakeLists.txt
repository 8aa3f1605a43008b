# Debian's own Python has Debian's selenium.
find_program(SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(SYSTEM_PYTHON)
  add_test(NAME Console.browser COMMAND ${SYSTEM_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/console_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(Console.browser PROPERTIES LABELS slow TIMEOUT 900)
endif()
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator)
