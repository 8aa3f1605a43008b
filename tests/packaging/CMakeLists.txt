# Installing, the packages that are made of it, and their clients: the Python module and the C++ examples.
foreach(name call frames install model module packages wheel)
  set(python Python3::Interpreter)
  if(name MATCHES "frames|model")
    set(python ${with_pandas})
  endif()
  add_test(NAME Packaging.${name} COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${PROJECT_BINARY_DIR})
  set_tests_properties(Packaging.${name} PROPERTIES LABELS slow TIMEOUT 900 SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME Packaging.parquet
         COMMAND ${with_package} ${CMAKE_CURRENT_BINARY_DIR}/pyarrow pyarrow
                 ${CMAKE_CURRENT_SOURCE_DIR}/parquet_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(Packaging.parquet PROPERTIES LABELS slow TIMEOUT 900 SKIP_RETURN_CODE 77)
add_test(NAME Packaging.research
         COMMAND ${with_package} ${CMAKE_CURRENT_BINARY_DIR}/research
                 flwr,tensorboard,pandas,matplotlib,safetensors ${CMAKE_CURRENT_SOURCE_DIR}/research_test.py
                 ${PROJECT_BINARY_DIR})
set_tests_properties(Packaging.research PROPERTIES LABELS slow TIMEOUT 900 SKIP_RETURN_CODE 77)
add_test(NAME Packaging.setup
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/setup_test.py)
set_tests_properties(Packaging.setup PROPERTIES LABELS unit TIMEOUT 60)
hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator hippocrypt_shared)
