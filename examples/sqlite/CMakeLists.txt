cmake_minimum_required(VERSION 3.25)
project(sqlite LANGUAGES C CXX)
find_package(SQLite3 3.39 REQUIRED)  # Debian's libsqlite3-dev
find_package(stampede REQUIRED)
stampede_add_program(server SOURCES server.c LIBRARIES SQLite::SQLite3)
stampede_add_protocol(sqlite SOURCES driver.cc MAIN main.cc TESTS sqlite_test.cc LIBRARIES server_program)
