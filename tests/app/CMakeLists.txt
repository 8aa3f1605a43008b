hippocrypt_test(app_test SOURCES . LIBS app_hospital)
