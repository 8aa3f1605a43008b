# Tells CTest which tests are slow, so that it starts the longest first and `scripts/test --quick` leaves them out.
# slow_tests.txt lists them with their seconds; tests/schedule/update writes it from the last run.
cmake_policy(VERSION 3.25)
execute_process(COMMAND nproc OUTPUT_VARIABLE processors OUTPUT_STRIP_TRAILING_WHITESPACE)
set(take_all_processors "^(Real(Training|Lean|Encrypted|Text|Model)|ShippedRunTest|TopGradientTest|TfheBootstrap)")

# Ledgers and journals are synced at every step, so on a disk most tests would mainly wait. They work in memory if there
# are 4 GiB of room, and programs may be run from there.
execute_process(COMMAND findmnt --noheadings --bytes --output AVAIL,OPTIONS /dev/shm OUTPUT_VARIABLE memory ERROR_QUIET)
if(NOT DEFINED ENV{TMPDIR} AND NOT memory MATCHES "noexec" AND memory MATCHES "^ *([0-9]+) +rw")
  if(CMAKE_MATCH_1 GREATER 4294967296)
    set(ENV{TMPDIR} /dev/shm)
  endif()
endif()

# Most tests follow a run by its lines for each round. Those of the brief output unset this.
set(ENV{HIPPOCRYPT_VERBOSE} 1)

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/slow_tests.txt rows)
foreach(row IN LISTS rows)
  string(REGEX MATCH "([^ ]+) ([0-9]+)" row "${row}")
  set(name ${CMAKE_MATCH_1})
  set(cost ${CMAKE_MATCH_2})
  if(name MATCHES "${take_all_processors}")
    # These come first and follow each other. Later, small tests would never leave them enough free processors.
    math(EXPR cost "${cost} + 10000")
    set_tests_properties(${name} PROPERTIES PROCESSORS ${processors}
      ENVIRONMENT GLIBC_TUNABLES=glibc.malloc.hugetlb=1)  # Huge pages spare them most page faults.
  endif()
  set_tests_properties(${name} PROPERTIES COST ${cost} LABELS slow)
endforeach()
