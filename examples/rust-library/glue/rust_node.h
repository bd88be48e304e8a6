// The C++ side of the C ABI in glue.rs. It works with any library: each input and output is a
// kind, a number and some bytes, whose meaning you choose.
#ifndef STAMPEDE_EXAMPLES_RUST_LIBRARY_GLUE_RUST_NODE_H_
#define STAMPEDE_EXAMPLES_RUST_LIBRARY_GLUE_RUST_NODE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/hosted/env.h"

extern "C" {
struct RustHost {
  void* context;
  void (*emit)(void* context, std::uint32_t kind, std::size_t number, const char* data,
               std::size_t size);
};
void* rust_node_new(const RustHost* host, std::size_t id, std::size_t nodes, std::uint32_t options);
void rust_node_handle(const RustHost* host, void* node, std::uint32_t kind, std::size_t number,
                      const char* data, std::size_t size);
void rust_node_free(const RustHost* host, void* node);
}

// Owns a Rust `Node`. A panic fails the run, and the node then ignores its inputs.
class RustNode {
 public:
  struct Output {
    std::uint32_t kind = 0;
    std::size_t number = 0;
    std::string bytes;
  };

  // `options` is passed to `Node::new`.
  RustNode(stampede::hosted::Env& env, std::uint32_t options)
      : env_(env), node_(rust_node_new(&host_, env.self(), env.nodes(), options)) {}
  RustNode(const RustNode&) = delete;
  RustNode& operator=(const RustNode&) = delete;
  ~RustNode() { rust_node_free(&host_, node_); }

  // Outputs are returned after the call, so that their handlers may throw or call Rust again.
  std::vector<Output> Handle(std::uint32_t kind, std::size_t number, std::string_view bytes) {
    if (!panicked_) rust_node_handle(&host_, node_, kind, number, bytes.data(), bytes.size());
    return std::exchange(outputs_, {});
  }

 private:
  static constexpr std::uint32_t kPanic = UINT32_MAX;

  static void Emit(void* context, std::uint32_t kind, std::size_t number, const char* data,
                   std::size_t size) noexcept {
    auto& self = *static_cast<RustNode*>(context);
    if (kind == kPanic) {
      self.panicked_ = true;
      self.env_.Fail({data, size});
    } else {
      self.outputs_.push_back({kind, number, std::string(data, size)});
    }
  }

  stampede::hosted::Env& env_;
  const RustHost host_ = {this, Emit};
  std::vector<Output> outputs_;
  bool panicked_ = false;
  void* node_;  // last, because creating it may call Emit
};

#endif  // STAMPEDE_EXAMPLES_RUST_LIBRARY_GLUE_RUST_NODE_H_
