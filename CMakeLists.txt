cmake_minimum_required(VERSION 4.4)
project(hippocrypt VERSION 0.6.0 LANGUAGES CXX)
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  message(FATAL_ERROR "Hippocrypt builds only on Linux, "
    "so use the container instead (docs/how-to/install.md).")
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "The build needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}, "
    "so install a newer one (docs/how-to/install.md) and delete ${PROJECT_BINARY_DIR}.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are no modules, and a scanned source is left out of unity builds.
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2")

# A clean build takes a third of the time; OFF compiles less after an edit.
option(CMAKE_UNITY_BUILD "Compile the sources of a library together" ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 90)
# Such a unit takes up to 2.5 GB, so memory may allow fewer compilers than there are cores.
include(ProcessorCount)
ProcessorCount(compilers)
cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
if(EXISTS /sys/fs/cgroup/memory.max)  # a container's limit
  file(STRINGS /sys/fs/cgroup/memory.max limit REGEX "^[0-9]+$")
  if(limit)
    math(EXPR memory_mib "${limit} >> 20")
  endif()
endif()
math(EXPR fitting "${memory_mib} / 2560")
if(fitting LESS compilers)
  set(compilers ${fitting})
endif()
if(compilers EQUAL 0)
  set(compilers 1)
endif()
set_property(GLOBAL PROPERTY JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)

option(HIPPOCRYPT_WERROR "Treat warnings as errors" OFF)
option(HIPPOCRYPT_BENCHMARKS "Build the benchmarks" OFF)
option(HIPPOCRYPT_FUZZERS "Build the fuzz targets (clang only)" OFF)
set(HIPPOCRYPT_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, e.g. address,undefined")
set(HIPPOCRYPT_FOLDERS cli CACHE STRING "Top-level folders to build, with all below them and their tests")

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Build folders and clones share their objects: paths count from the sources, and -Werror changes no code. GCC never
  # writes the same precompiled header twice, so those must come from ccache too, and no target may precede this.
  # ccache shares them between folders only for GCC, which it does not recognise under the name c++.
  set(compiler_type $<IF:$<CXX_COMPILER_ID:GNU>,gcc,auto>)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros
    CCACHE_COMPILERTYPE=${compiler_type}
    CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} "CCACHE_IGNOREOPTIONS=-Werror -Wno-error=*" ${CCACHE})
endif()

list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(Options)
include(Library)
include(Embed)

find_package(Threads REQUIRED)
find_package(OpenMP REQUIRED)
# Linked into the programs, so that they can choose how its threads wait (base/parallel.cpp).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libgomp.a OUTPUT_VARIABLE libgomp OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(EXISTS "${libgomp}")
    set_target_properties(OpenMP::OpenMP_CXX PROPERTIES INTERFACE_LINK_LIBRARIES "${libgomp};${CMAKE_DL_LIBS};Threads::Threads")
  endif()
endif()
find_package(Eigen3 3.4 REQUIRED NO_MODULE)
find_package(OpenSSL 3.0 REQUIRED)
find_package(cereal REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(fmt REQUIRED)
target_link_libraries(hippocrypt_options INTERFACE fmt::fmt nlohmann_json::nlohmann_json)  # the precompiled header has them
find_package(CAF 0.17.6 EXACT REQUIRED COMPONENTS core)
find_package(PkgConfig REQUIRED)
pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
pkg_check_modules(PCRE2 REQUIRED IMPORTED_TARGET libpcre2-8)
pkg_check_modules(CAIRO REQUIRED IMPORTED_TARGET cairo)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(ARCHIVE REQUIRED IMPORTED_TARGET libarchive)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(LZMA REQUIRED IMPORTED_TARGET liblzma)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
find_package(BZip2 REQUIRED)
pkg_check_modules(GUMBO REQUIRED IMPORTED_TARGET gumbo)

# Ninja starts in this order, and the highest folders take longest. clinical/ extends the libraries of the others.
set(built_folders "")
foreach(folder cli app actors federation privacy task model crypto base)
  if(built_folders OR folder IN_LIST HIPPOCRYPT_FOLDERS)
    list(APPEND built_folders ${folder})
    add_subdirectory(${folder})
  endif()
endforeach()
if("task" IN_LIST built_folders)
  add_subdirectory(clinical)
endif()

if("cli" IN_LIST built_folders)
  include(Install)
endif()

include(CTest)
if(BUILD_TESTING)
  find_package(GTest REQUIRED)
  include(GoogleTest)
  add_subdirectory(tests)
endif()
if(HIPPOCRYPT_BENCHMARKS)
  add_subdirectory(benchmarks)
endif()
if(HIPPOCRYPT_FUZZERS)
  add_subdirectory(tests/fuzz)
endif()
