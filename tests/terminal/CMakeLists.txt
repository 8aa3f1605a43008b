# The program as a user runs it, against a mock of the Hugging Face Hub or on a pseudo-terminal.
foreach(name hub_names hub_download progress)
  add_test(NAME Terminal.${name}
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Terminal.${name} PROPERTIES LABELS unit TIMEOUT 300)
endforeach()
foreach(name real_hub packed_model)
  add_test(NAME Terminal.${name}
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:hippocrypt>)
  set_tests_properties(Terminal.${name} PROPERTIES LABELS slow TIMEOUT 900 SKIP_REGULAR_EXPRESSION "skipped=")
endforeach()
