# Defines the target Hippocrypt::hippocrypt. Its headers need only the standard library.
include("${CMAKE_CURRENT_LIST_DIR}/HippocryptTargets.cmake")
