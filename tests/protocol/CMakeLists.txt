set(sides protocol_client protocol_server)
# Its own program, as it replaces the global operator new in order to see every allocation.
hippocrypt_test(protocol_hostile_frames_test SOURCES hostile_frames_test.cpp LIBS ${sides})
hippocrypt_test(protocol_hints_test SOURCES hint_store_test.cpp streamed_hints_test.cpp LIBS ${sides} LABELS unit network)
hippocrypt_test(protocol_test SOURCES . LIBS ${sides})
