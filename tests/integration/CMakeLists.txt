# The shipped model, data and configuration, and a real model with what other software computes on it. Tests of the real
# model are skipped where it is not beside the tree.
hippocrypt_test(integration_test COMPUTES SOURCES . LIBS app_hospital LABELS slow TIMEOUT 1800)
