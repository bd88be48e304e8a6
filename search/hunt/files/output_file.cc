#include "stampede/hunt/files/output_file.h"

#include <array>
#include <cstddef>
#include <filesystem>
#include <streambuf>
#include <string_view>
#include <system_error>
#include <utility>

#include "stampede/hunt/files/files.h"
#include "stampede/replay/compression.h"

namespace stampede {

// Buffers the output and writes it to the file, compressed if the file's name asks for that.
class OutputFile::Buffer : public std::streambuf {
 public:
  explicit Buffer(const std::string& path) : status_(file_.Open(path)) {
    const Compression compression = CompressionOf(path);
    if (compression != Compression::kNone) compressor_ = NewCompressor(compression);
    setp(text_.data(), text_.data() + text_.size());
  }

  // The first error.
  const absl::Status& status() const { return status_; }
  absl::Status Commit() {
    Write();
    if (compressor_ != nullptr) {
      std::string rest;
      compressor_->Finish(rest);
      if (status_.ok()) status_ = file_.Write(rest);
    }
    if (status_.ok()) status_ = file_.Commit();
    return status_;
  }

 protected:
  int_type overflow(int_type letter) override {
    if (!Write()) return traits_type::eof();
    if (traits_type::eq_int_type(letter, traits_type::eof())) return traits_type::not_eof(letter);
    return sputc(traits_type::to_char_type(letter));
  }
  // Does not flush the compressor, which holds text back to compress it better.
  int sync() override { return Write() ? 0 : -1; }

 private:
  bool Write() {
    std::string_view text(pbase(), static_cast<std::size_t>(pptr() - pbase()));
    std::string compressed;
    if (compressor_ != nullptr) {
      compressor_->Add(text, compressed);
      text = compressed;
    }
    if (status_.ok()) status_ = file_.Write(text);
    setp(text_.data(), text_.data() + text_.size());
    return status_.ok();
  }

  NewFile file_;
  absl::Status status_;
  std::unique_ptr<Compressor> compressor_;
  std::array<char, std::size_t{1} << 16> text_{};
};

OutputFile::OutputFile(Unclosed unclosed) : unclosed_(unclosed) {}

OutputFile::~OutputFile() {
  if (unclosed_ == Unclosed::kIsKept) Close().IgnoreError();
}

absl::Status OutputFile::Open(const std::string& path) {
  // Do not create a missing folder: the user has probably mistyped the path.
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  std::error_code error;
  if (!folder.empty() && !std::filesystem::exists(folder, error)) {
    return absl::InvalidArgumentError("cannot write " + path + ": No such file or directory");
  }
  auto buffer = std::make_unique<Buffer>(path);
  if (!buffer->status().ok()) return buffer->status();
  buffer_ = std::move(buffer);
  stream_.rdbuf(buffer_.get());
  return absl::OkStatus();
}

std::ostream* OutputFile::stream() {
  return buffer_ == nullptr ? nullptr : &stream_;
}

absl::Status OutputFile::Close() {
  if (buffer_ == nullptr) return absl::OkStatus();
  const absl::Status status = buffer_->Commit();
  stream_.rdbuf(nullptr);
  buffer_ = nullptr;
  return status;
}

}  // namespace stampede
