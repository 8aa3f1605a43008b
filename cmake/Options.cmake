# hippocrypt_options: warnings, sanitizers and floating-point rules of every target of ours.
add_library(hippocrypt_options INTERFACE)
target_include_directories(hippocrypt_options INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/include)
target_compile_definitions(hippocrypt_options INTERFACE HIPPOCRYPT_VERSION="${PROJECT_VERSION}")
target_compile_options(hippocrypt_options INTERFACE
  -pthread  # everywhere: all share one precompiled header
  -fPIC -fno-semantic-interposition  # The same objects make up the programs and the shared library.
  -Wall -Wextra -Wconversion -Wsign-conversion -Wold-style-cast -Wdouble-promotion
  -Wnon-virtual-dtor -Woverloaded-virtual -Wcast-align -Wformat=2 -Wswitch-enum
  -ffp-contract=off  # the same rounding whatever the instruction set
  -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=  # __FILE__ names no folder of the machine that compiled it
  # Several sources compile as one: names of one file must not count as shadowed by another's,
  # nor anonymous types as if they stood in a header.
  $<IF:$<CXX_COMPILER_ID:GNU>,-Wshadow=local;-Wno-subobject-linkage,-Wshadow>
  # GCC is wrong about the inside of std::string and std::variant.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized;-Wno-array-bounds;-Wno-restrict>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC spends a twentieth of its time collecting garbage. With this, it collects only in units that reach 1 GB.
  target_compile_options(hippocrypt_options INTERFACE --param=ggc-min-heapsize=524288)
else()
  # Clang would take the distribution's standard library, which may be older than that of g++.
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  target_compile_options(hippocrypt_options INTERFACE --gcc-install-dir=${gcc_folder})
  target_link_options(hippocrypt_options INTERFACE --gcc-install-dir=${gcc_folder})
endif()
# HIPPOCRYPT_FOREIGN_KERNELS matches the sources for the other processor family.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  set(HIPPOCRYPT_FOREIGN_KERNELS "_(avx2|avx512|vnni|amx)\\.cpp$" CACHE INTERNAL "")
  # Text must compare and hash as on x86-64. GCC's notes on the ABI are about versions before 10.
  target_compile_options(hippocrypt_options INTERFACE -fsigned-char -Wno-psabi)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set(HIPPOCRYPT_FOREIGN_KERNELS "_neon(_dot|_i8mm)?\\.cpp$" CACHE INTERNAL "")
else()
  message(FATAL_ERROR "Hippocrypt does not run on ${CMAKE_SYSTEM_PROCESSOR}, "
    "so use a system for x86-64 or 64-bit ARM.")
endif()
if(HIPPOCRYPT_WERROR)
  target_compile_options(hippocrypt_options INTERFACE -Werror)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Debian 13's Expat deprecates a function whose successor Debian 12 lacks, and GCC mistakes
    # views for dangling references.
    target_compile_options(hippocrypt_options INTERFACE
      -Wno-error=deprecated-declarations -Wno-error=dangling-reference)
  endif()
endif()
if(HIPPOCRYPT_SANITIZE)
  target_compile_options(hippocrypt_options INTERFACE
    -fsanitize=${HIPPOCRYPT_SANITIZE} -fno-omit-frame-pointer -g1)  # reports need only line numbers
  target_link_options(hippocrypt_options INTERFACE -fsanitize=${HIPPOCRYPT_SANITIZE})
endif()
if(HIPPOCRYPT_FUZZERS)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "HIPPOCRYPT_FUZZERS needs clang: cmake --preset fuzz")
  endif()
  target_compile_options(hippocrypt_options INTERFACE
    -fsanitize=fuzzer-no-link,address,undefined -fno-omit-frame-pointer -g)
  target_link_options(hippocrypt_options INTERFACE -fsanitize=address,undefined)
endif()

# Three kinds of code. HOT code has the options of the build type. VECTORIZED code has loops that must become vector
# instructions, most of which -O2 leaves scalar. In COLD code nothing computes for long, and -O1 compiles it in
# half the time, though GCC is then wrong about std::string. The linker may take its inline functions for everybody,
# and without -ffinite-loops those count through every vector with an allocator of its own that they free.
set(HIPPOCRYPT_VECTORIZED_OPTIONS $<$<NOT:$<CONFIG:Debug>>:-O3>)
set(HIPPOCRYPT_COLD_OPTIONS $<$<CONFIG:Release>:-O1> -ffinite-loops
    "$<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow;-Wno-stringop-overread>")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_EXPORT_COMPILE_COMMANDS)  # Clang's tools reject these options.
  # These passes take a fifth of the time, and gain little in code that mostly calls other code. Small functions are
  # still inlined, so the inline functions that the linker takes from here stay fast; with -Og they would not.
  list(APPEND HIPPOCRYPT_COLD_OPTIONS -fno-inline-functions-called-once -fno-tree-pta -fno-ipa-modref -fno-dse
    -fno-tree-dse -fno-tree-dominator-opts -fno-forward-propagate -fira-region=one)
endif()
# -O2 implies these, and a precompiled header is ignored where they differ.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(hippocrypt_options INTERFACE -munroll-only-small-loops -mvzeroupper)
endif()

# Flags of the translation units that are compiled once per instruction set.
set(HIPPOCRYPT_AVX2_OPTIONS "-mavx2;-mfma;-ffp-contract=off;-O3")
set(HIPPOCRYPT_AVX512_OPTIONS
    "-mavx512f;-mavx512dq;-mavx512bw;-mavx512vl;-mavx2;-mfma;-ffp-contract=off;-O3")
list(APPEND HIPPOCRYPT_AVX512_OPTIONS  # GCC 105593: false warnings inside its own intrinsics
     "$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized;-Wno-uninitialized>")
set(HIPPOCRYPT_AVX_VNNI_OPTIONS "${HIPPOCRYPT_AVX2_OPTIONS};-mavxvnni")
set(HIPPOCRYPT_AVX512_VNNI_OPTIONS "${HIPPOCRYPT_AVX512_OPTIONS};-mavx512vnni")
set(HIPPOCRYPT_AMX_OPTIONS "${HIPPOCRYPT_AVX512_OPTIONS};-mamx-tile;-mamx-int8")
# GCC's first scheduling pass moves all loads to the front, and then sums spill to the stack.
set(HIPPOCRYPT_NEON_OPTIONS -O3 $<$<CXX_COMPILER_ID:GNU>:-fno-schedule-insns>)
set(HIPPOCRYPT_NEON_DOT_OPTIONS "${HIPPOCRYPT_NEON_OPTIONS};-march=armv8.2-a+dotprod")
set(HIPPOCRYPT_NEON_I8MM_OPTIONS "${HIPPOCRYPT_NEON_OPTIONS};-march=armv8.2-a+dotprod+i8mm")
set(HIPPOCRYPT_PORTABLE_OPTIONS -O3)

# hippocrypt_kernels(stems...): each file STEM_SET.cpp is compiled alone, for its instruction set.
function(hippocrypt_kernels)
  foreach(set portable avx2 avx512 avx_vnni avx512_vnni amx neon neon_dot neon_i8mm)
    string(TOUPPER ${set} name)
    list(TRANSFORM ARGN APPEND _${set}.cpp OUTPUT_VARIABLE sources)
    set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS "${HIPPOCRYPT_${name}_OPTIONS}")
  endforeach()
endfunction()
