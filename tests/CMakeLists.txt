# Tests mirror the source tree: tests/<folder>/<unit>_test.cpp.
set(gtest LIBS GTest::gtest GTest::gmock HEADERS <gtest/gtest.h> <gmock/gmock.h>)
hippocrypt_precompiled(hippocrypt_tests_precompiled ${gtest})
hippocrypt_precompiled(hippocrypt_tests_unoptimized ${gtest})
target_compile_options(hippocrypt_tests_unoptimized PRIVATE -O0)
find_program(GOLD_LINKER ld.gold)
# The tests take the python3 of the clone, which a version manager chooses by .python-version.
execute_process(COMMAND python3 -c "import sys; print(sys.executable, end='')"
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE Python3_EXECUTABLE)
find_package(Python3 3.14 REQUIRED COMPONENTS Interpreter)
set(with_package ${CMAKE_CURRENT_SOURCE_DIR}/support/with_package.sh)
set(with_pandas ${with_package} ${CMAKE_CURRENT_BINARY_DIR}/pandas pandas,openpyxl)

# `scripts/test NAME` builds the target tests/NAME/all and runs the label tests/NAME.
function(hippocrypt_test_folder name)
  add_subdirectory(${name})
  set_property(DIRECTORY ${name} PROPERTY LABELS tests/${name})
endfunction()

foreach(folder IN LISTS built_folders)
  hippocrypt_test_folder(${folder})
endforeach()
# Three large parts of those folders have their own tests.
foreach(part IN ITEMS net:net notes:notes protocol:protocol_core)
  string(REGEX MATCH "(.*):(.*)" part ${part})
  if(TARGET ${CMAKE_MATCH_2})
    hippocrypt_test_folder(${CMAKE_MATCH_1})
  endif()
endforeach()
hippocrypt_test_folder(house)
if(TARGET hippocrypt)
  foreach(folder integration decoder testing_program packaging console terminal guarantee study torch)
    hippocrypt_test_folder(${folder})
  endforeach()
endif()
add_subdirectory(schedule)
