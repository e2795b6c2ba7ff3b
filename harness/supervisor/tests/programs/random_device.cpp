// Prints two numbers that the C++ library takes from the processor if it can.
#include <cstdio>
#include <random>

int main() {
    std::random_device device;
    std::printf("%u %u\n", device(), device());
}
