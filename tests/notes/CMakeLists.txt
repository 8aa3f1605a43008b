# The same counts as a published scorer's.
hippocrypt_program(score_facts SOURCES score_facts.cpp LIBS notes)
add_test(NAME FactScores.AgreeWithNervaluate
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/score_facts_test.sh
                 $<TARGET_FILE:score_facts> ${CMAKE_CURRENT_BINARY_DIR}/scorer)
set_tests_properties(FactScores.AgreeWithNervaluate
  PROPERTIES LABELS unit TIMEOUT 300 SKIP_RETURN_CODE 77)

hippocrypt_test(notes_test SOURCES . LIBS notes PkgConfig::ARCHIVE)
