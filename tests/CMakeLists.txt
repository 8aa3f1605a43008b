# Tests mirror the source tree: tests/<folder>/<unit>_test.cpp.
set(gtest LIBS GTest::gtest GTest::gmock HEADERS <gtest/gtest.h> <gmock/gmock.h>)
hippocrypt_precompiled(hippocrypt_tests_precompiled ${gtest})
hippocrypt_precompiled(hippocrypt_tests_unoptimized ${gtest})
target_compile_options(hippocrypt_tests_unoptimized PRIVATE -O0)
find_program(GOLD_LINKER ld.gold)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# `scripts/test NAME` builds the target tests/NAME/all and runs the label tests/NAME.
function(hippocrypt_test_folder name)
  add_subdirectory(${name})
  set_property(DIRECTORY ${name} PROPERTY LABELS tests/${name})
endfunction()

foreach(folder IN LISTS HIPPOCRYPT_FOLDERS)
  hippocrypt_test_folder(${folder})
endforeach()
hippocrypt_test_folder(house)
if(TARGET hippocrypt)
  foreach(folder integration decoder testing_program packaging console terminal guarantee study torch)
    hippocrypt_test_folder(${folder})
  endforeach()
endif()
add_subdirectory(schedule)
