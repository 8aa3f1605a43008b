# Tells CTest which tests are slow, so that it starts the longest first and scripts/test can leave some out.
# slow_tests.txt lists them with their seconds; tests/schedule/update writes it from the last run.
cmake_policy(VERSION 4.4)
execute_process(COMMAND nproc OUTPUT_VARIABLE processors OUTPUT_STRIP_TRAILING_WHITESPACE)
set(take_all_processors "^(Real(Training|Lean|Encrypted|Text|Model)|ShippedRunTest|TopGradientTest|TfheBootstrap)")

# A test of so many seconds is `long`, and belongs to the slow group of its folder, unless its name is matched below.
set(long_seconds 3)
string(JOIN "|" everyday
  "^Guarantee\\." "^House\\."
  "^Released" "^Terminal\\.(adapter_record|help)$" "^Study\\.consent$"  # samples of released formats and commands
  "^Terminal\\.(main_job|trained_heads|extract|classify|model_at_work)$" "^Study\\.planned_count$"  # the main job
  "^Terminal\\.(drafting|generation|entrances)$"  # training a decoder to write answers, and asking it
  "^Console\\.api$" "^Packaging\\.model$" "^Torch\\.checkpoints$" "^RealModel\\.GivesTheLogits")  # other folders
# These play long histories of many runs, and are `long` although they test the guarantee.
set(histories "^Guarantee\\.(histories|origins|headlines|cohorts|years|empty_cohort|released_runs)$")

# Ledgers and journals are synced at every step, so on a disk most tests would mainly wait. They work in memory if there
# are 4 GiB of room, and programs may be run from there.
execute_process(COMMAND findmnt --noheadings --bytes --output AVAIL,OPTIONS /dev/shm OUTPUT_VARIABLE memory ERROR_QUIET)
if(NOT DEFINED ENV{TMPDIR} AND NOT memory MATCHES "noexec" AND memory MATCHES "^ *([0-9]+) +rw")
  if(CMAKE_MATCH_1 GREATER 4294967296)
    set(ENV{TMPDIR} /dev/shm)
  endif()
endif()

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/slow_tests.txt rows)
foreach(row IN LISTS rows)
  string(REGEX MATCH "([^ ]+) ([0-9]+)" row "${row}")
  set(name ${CMAKE_MATCH_1})
  set(cost ${CMAKE_MATCH_2})
  if(cost GREATER_EQUAL long_seconds AND (name MATCHES "${histories}" OR NOT name MATCHES "${everyday}"))
    set_tests_properties(${name} PROPERTIES LABELS long)
  endif()
  if(name MATCHES "${take_all_processors}")
    # These come first and follow each other. Later, small tests would never leave them enough free processors.
    math(EXPR cost "${cost} + 10000")
    set_tests_properties(${name} PROPERTIES PROCESSORS ${processors}
      ENVIRONMENT GLIBC_TUNABLES=glibc.malloc.hugetlb=1)  # Huge pages spare them most page faults.
  endif()
  set_tests_properties(${name} PROPERTIES COST ${cost})
  if(NOT name STREQUAL "Terminal.main_job")  # Even the quick tests train a model and use it.
    set_tests_properties(${name} PROPERTIES LABELS slow)
  endif()
endforeach()
