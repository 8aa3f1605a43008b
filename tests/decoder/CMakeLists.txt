# A real decoder, beside what other software computes on it. The tests are skipped where it is not beside the tree.
hippocrypt_test(decoder_test COMPUTES SOURCES . LIBS app_hospital LABELS slow TIMEOUT 1800)
