# The shipped model, data and configuration.
hippocrypt_test(integration_test COMPUTES SOURCES . LIBS app_hospital LABELS slow TIMEOUT 1800)
