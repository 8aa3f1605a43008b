# A real decoder, beside what other software computes on it. The tests are skipped where it is not beside the tree.
#
# They are the slowest, so they link no more than they run, and stay passed when other code changes. A hospital's objects
# also refer to tasks and notes, which are missing here: a call to them ends the test, and names the function to add.
hippocrypt_test(decoder_test COMPUTES
  SOURCES . ${PROJECT_SOURCE_DIR}/app/inference/session/oracle_session.cpp
          ${PROJECT_SOURCE_DIR}/actors/in_process_model.cpp ${PROJECT_SOURCE_DIR}/task/sequences/token_sequence.cpp
  LIBS federation_server federation_journal model_text privacy protocol_client LABELS slow TIMEOUT 1800)
target_sources(decoder_test PRIVATE $<TARGET_OBJECTS:federation_client_cold> $<TARGET_OBJECTS:federation_client_vectorized>)
target_link_options(decoder_test PRIVATE LINKER:--unresolved-symbols=ignore-all LINKER:-z,lazy)
