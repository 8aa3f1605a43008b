# Libraries and test programs. Most of a compiler's time goes into the templates of the libraries that we use, once for
# each translation unit, so there are few libraries, and each compiles its sources together (scripts/README.md).

# hippocrypt_precompiled(name HEADERS ... LIBS ...): a header that many sources share, compiled once. It offers
# names, it does not replace includes.
function(hippocrypt_precompiled name)
  cmake_parse_arguments(ARG "" "" "HEADERS;LIBS" ${ARGN})
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${name}.cpp CONTENT "")
  add_library(${name} OBJECT ${PROJECT_BINARY_DIR}/${name}.cpp)
  target_link_libraries(${name} PRIVATE hippocrypt_options ${ARG_LIBS})
  target_precompile_headers(${name} PRIVATE
    <algorithm> <array> <atomic> <chrono> <cmath> <cstdint> <filesystem> <fstream> <functional> <iostream> <limits>
    <map> <memory> <mutex> <numeric> <optional> <random> <set> <span> <sstream> <string> <string_view> <thread>
    <variant> <vector> <fmt/format.h> <nlohmann/json.hpp> ${ARG_HEADERS})
endfunction()
hippocrypt_precompiled(hippocrypt_precompiled)

# What is compiled with options of its own (OpenMP, an instruction set) does without a precompiled header: called
# when all is declared.
function(hippocrypt_precompile target)
  get_target_property(libraries ${target} LINK_LIBRARIES)
  if("OpenMP::OpenMP_CXX" IN_LIST libraries)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    get_source_file_property(options ${source} COMPILE_OPTIONS)
    if(options)
      set_source_files_properties(${source} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
    endif()
  endforeach()
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM hippocrypt_precompiled)
  endif()
endfunction()

# hippocrypt_sources(out places...): a place is a file, or a folder. A folder stands for all the sources in and below it
# that no earlier call in this CMakeLists.txt has taken, so that a new file needs no line there.
function(hippocrypt_sources out)
  get_directory_property(taken HIPPOCRYPT_TAKEN)
  set(sources "")
  foreach(place IN LISTS ARGN)
    get_filename_component(found ${place} ABSOLUTE)
    if(IS_DIRECTORY ${found})
      file(GLOB_RECURSE found CONFIGURE_DEPENDS "${found}/[a-z]*.cpp")  # not the hidden files of editors
      list(REMOVE_ITEM found ${taken})
      list(FILTER found EXCLUDE REGEX "${HIPPOCRYPT_FOREIGN_KERNELS}")
    endif()
    list(APPEND sources ${found})
    list(APPEND taken ${found})
  endforeach()
  set_property(DIRECTORY PROPERTY HIPPOCRYPT_TAKEN ${taken})
  set(${out} ${sources} PARENT_SCOPE)
endfunction()

# hippocrypt_extend(name [VECTORIZED places] [HOT places] [COLD places]): adds sources to a library, if this build has it.
# Options.cmake explains the three kinds of code; they take their sources in this order.
function(hippocrypt_extend name)
  cmake_parse_arguments(ARG "" "" "VECTORIZED;HOT;COLD" ${ARGN})
  foreach(kind VECTORIZED HOT COLD)
    hippocrypt_sources(sources ${ARG_${kind}})
    if(NOT sources OR NOT TARGET ${name})
      continue()
    endif()
    string(TOLOWER ${name}_${kind} part)
    if(NOT TARGET ${part})
      add_library(${part} OBJECT)
      target_compile_options(${part} PRIVATE ${HIPPOCRYPT_${kind}_OPTIONS})
      get_target_property(libraries ${name} LINK_LIBRARIES)
      target_link_libraries(${part} PRIVATE ${libraries})
      cmake_language(EVAL CODE "cmake_language(DEFER CALL hippocrypt_precompile ${part})")
      target_sources(${name} PRIVATE $<TARGET_OBJECTS:${part}>)
    endif()
    target_sources(${part} PRIVATE ${sources})
  endforeach()
endfunction()

# hippocrypt_library(name [VECTORIZED places] [HOT places] [COLD places] LIBS libraries [PRIVATE libraries]): a static
# library.
function(hippocrypt_library name)
  cmake_parse_arguments(ARG "" "" "VECTORIZED;HOT;COLD;LIBS;PRIVATE" ${ARGN})
  add_library(${name} STATIC)
  target_link_libraries(${name} PUBLIC ${ARG_LIBS} PRIVATE hippocrypt_options ${ARG_PRIVATE})
  hippocrypt_extend(${name} VECTORIZED ${ARG_VECTORIZED} HOT ${ARG_HOT} COLD ${ARG_COLD})
endfunction()

# hippocrypt_program(name SOURCES places LIBS libraries [PRECOMPILED header])
function(hippocrypt_program name)
  cmake_parse_arguments(ARG "" "PRECOMPILED" "SOURCES;LIBS" ${ARGN})
  if(NOT ARG_PRECOMPILED)
    set(ARG_PRECOMPILED hippocrypt_precompiled)
  endif()
  hippocrypt_sources(sources ${ARG_SOURCES})
  add_executable(${name} ${sources})
  target_compile_options(${name} PRIVATE ${HIPPOCRYPT_COLD_OPTIONS})
  target_link_libraries(${name} PRIVATE hippocrypt_options ${ARG_LIBS})
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${name} REUSE_FROM ${ARG_PRECOMPILED})
  endif()
endfunction()

# hippocrypt_paths(name programs...): gives a program the paths of tests/support/paths.hpp, and builds those programs
# before it. As options of the compiler, the paths would keep ccache from sharing objects between clones.
function(hippocrypt_paths name)
  set(lines "extern const char* const source = \"${PROJECT_SOURCE_DIR}\";\n")
  foreach(program IN LISTS ARGN)
    string(MAKE_C_IDENTIFIER ${program} variable)
    string(APPEND lines "extern const char* const ${variable} = \"$<TARGET_FILE:${program}>\";\n")
    add_dependencies(${name} ${program})
  endforeach()
  set(file ${CMAKE_CURRENT_BINARY_DIR}/${name}_paths.cpp)
  file(GENERATE OUTPUT ${file} CONTENT "namespace test_paths {\n${lines}}\n")
  set_source_files_properties(${file} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
  target_sources(${name} PRIVATE ${file})
endfunction()

# hippocrypt_test(name SOURCES places LIBS libraries [COMPUTES] [LABELS ...] [TIMEOUT seconds] [RUNS programs]): a
# GoogleTest program; every TEST is one CTest entry. Only a program that COMPUTES much in its own code is optimized,
# because the others compile in half the time without.
function(hippocrypt_test name)
  cmake_parse_arguments(ARG "COMPUTES" "TIMEOUT" "SOURCES;LIBS;LABELS;RUNS" ${ARGN})
  if(NOT ARG_LABELS)
    set(ARG_LABELS unit)
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 300)
  endif()
  set(program ${name} SOURCES ${ARG_SOURCES} LIBS ${ARG_LIBS} GTest::gtest_main GTest::gmock)
  if(ARG_COMPUTES)
    hippocrypt_program(${program} PRECOMPILED hippocrypt_tests_precompiled)
  else()
    hippocrypt_program(${program} PRECOMPILED hippocrypt_tests_unoptimized)
    target_compile_options(${name} PRIVATE -O0)
  endif()
  if(GOLD_LINKER)  # It takes less than half the time.
    target_link_options(${name} PRIVATE -fuse-ld=gold)
  endif()
  hippocrypt_paths(${name} ${ARG_RUNS})
  # Discovery would take a list apart. CTest looks for -L anywhere in a label, so that one is enough.
  list(JOIN ARG_LABELS "+" labels)
  gtest_discover_tests(${name} DISCOVERY_TIMEOUT 60 PROPERTIES LABELS "${labels}" TIMEOUT ${ARG_TIMEOUT})
endfunction()

# hippocrypt_tests_run(targets...): says which programs the scripts in this folder of tests run.
function(hippocrypt_tests_run)
  get_filename_component(folder ${CMAKE_CURRENT_SOURCE_DIR} NAME)
  add_custom_target(programs_of_${folder}_tests ALL)
  add_dependencies(programs_of_${folder}_tests ${ARGN})
endfunction()
