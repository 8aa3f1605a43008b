# A project of its own, which needs only the installed library.
cmake_minimum_required(VERSION 4.4)
project(hippocrypt_examples LANGUAGES CXX)

find_package(Hippocrypt 0.6 REQUIRED)

foreach(example 01_simulate 02_strategy 04_metric)
  add_executable(${example} ${example}.cpp)
  target_link_libraries(${example} PRIVATE Hippocrypt::hippocrypt)
endforeach()

find_package(SQLite3)
if(SQLite3_FOUND)
  add_executable(03_sqlite_notes 03_sqlite_notes.cpp)
  target_link_libraries(03_sqlite_notes PRIVATE Hippocrypt::hippocrypt SQLite::SQLite3)
else()
  message(STATUS "03_sqlite_notes is left out: it needs SQLite's headers (libsqlite3-dev)")
endif()
