hippocrypt_test(notes_test SOURCES . LIBS notes PkgConfig::ARCHIVE)
