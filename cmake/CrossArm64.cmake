# Cross-compiles for 64-bit ARM with what `scripts/setup-toolchain aarch64` and `scripts/setup --cross-arm64` install.
# Tests and installation run the built programs, which the kernel hands to qemu-user (binfmt_misc).
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
set(PKG_CONFIG_EXECUTABLE aarch64-linux-gnu-pkg-config CACHE FILEPATH "pkg-config for ARM")
