# Everything here has the label `privacy`, beside how long it takes.
hippocrypt_test(privacy_statistical_test COMPUTES
  SOURCES audit/false_alarm_test.cpp dp_forward/matrix_gaussian_statistics_test.cpp dp_sgd/sampler_statistics_test.cpp
  LIBS privacy LABELS statistical privacy)
hippocrypt_test(privacy_slow_test SOURCES ledger/ledger_limit_test.cpp LIBS privacy PkgConfig::SQLITE LABELS slow privacy)
hippocrypt_test(privacy_test SOURCES . LIBS privacy privacy_deidentify model_text notes PkgConfig::SQLITE LABELS unit privacy)
