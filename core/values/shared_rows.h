// SharedRows: rows sorted by a key, copied in constant time. It is a copy-on-write B+ tree.
// A client table grows with every restart of a client, and every checkpoint holds a copy of it.
// With plain containers, the time of a run would be quadratic in its length.
#ifndef STAMPEDE_CORE_VALUES_SHARED_ROWS_H_
#define STAMPEDE_CORE_VALUES_SHARED_ROWS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/values/ref.h"

namespace stampede::internal {

// KeyOf()(row) is the row's key, which has <. Reading and writing take logarithmic time. A write
// invalidates iterators and pointers to rows. All copies must stay on one thread (see ref.h).
template <class Row, class KeyOf, class Key = std::uint64_t>
class SharedRows {
  struct Node;

 public:
  using value_type = Row;

  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = Row;
    using difference_type = std::ptrdiff_t;
    using pointer = const Row*;
    using reference = const Row&;

    Iterator() = default;
    Iterator(const Node* root, const Row* row) : root_(root), row_(row) {}
    const Row& operator*() const { return *row_; }
    const Row* operator->() const { return row_; }
    Iterator& operator++() {
      row_ = root_->After(KeyOf()(*row_));
      return *this;
    }
    Iterator operator++(int) { return std::exchange(*this, std::next(*this)); }
    friend bool operator==(const Iterator& a, const Iterator& b) { return a.row_ == b.row_; }

   private:
    const Node* root_ = nullptr;
    const Row* row_ = nullptr;
  };

  std::size_t size() const { return root_ ? size_ : 0; }  // 0 after a move
  bool empty() const { return !root_; }
  Iterator begin() const { return {root_.get(), root_ ? root_->First() : nullptr}; }
  Iterator end() const { return {}; }
  Iterator lower_bound(const Key& key) const {
    return {root_.get(), root_ ? root_->AtLeast(key) : nullptr};
  }
  Iterator find(const Key& key) const {
    const Iterator row = lower_bound(key);
    return row != end() && !(key < KeyOf()(*row)) ? row : end();
  }

  // Returns the row with this key for writing. If there is none, inserts Row(), and the caller must
  // set its key.
  Row& Write(const Key& key) {
    return Write(key, [] { return Row(); });
  }
  // The same, and inserts make().
  template <class Make>
  Row& Write(const Key& key, const Make& make) {
    if (!root_) {
      root_ = Ref<Node>(new Node);
      size_ = 0;
    }
    if (root_->full()) {
      Ref<Node> above(new Node);
      above->children.push_back({Key(), std::move(root_)});
      root_ = std::move(above);
    }
    Node* node = &Own(root_);
    while (!node->children.empty()) {
      if (const auto child = ChildFor(*node, key); child->node->full()) {
        Child upper = Own(child->node).SplitOff();
        node->children.insert(child + 1, std::move(upper));
      }
      node = &Own(ChildFor(*node, key)->node);
    }
    const auto row = RowFor(*node, key);
    if (row != node->rows.end() && !(key < KeyOf()(*row))) return *row;
    ++size_;
    return *node->rows.insert(row, make());
  }

  // REQUIRES: there is such a row.
  void Erase(const Key& key) {
    EraseIn(root_, key);
    --size_;
  }

  friend bool operator==(const SharedRows& a, const SharedRows& b) {
    return a.root_.get() == b.root_.get() || std::equal(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  static constexpr std::size_t kMost = 12;  // maximum rows or children of a node

  struct Child {
    Key least = Key();  // smaller keys belong to the previous child, if there is one
    Ref<Node> node;
  };
  // A leaf has rows, any other node has children. No node is empty.
  struct Node {
    mutable std::uint32_t references = 0;
    absl::InlinedVector<Row, kMost> rows;
    std::vector<Child> children;

    bool full() const { return rows.size() == kMost || children.size() == kMost; }
    const Row* First() const { return children.empty() ? &rows[0] : children[0].node->First(); }
    const Row* After(const Key& key) const {
      if (children.empty()) {
        const auto row = RowFor(*this, key) + 1;  // the key is there
        return row == rows.end() ? nullptr : &*row;
      }
      auto child = ChildFor(*this, key);
      if (const Row* row = child->node->After(key)) return row;
      return ++child == children.end() ? nullptr : child->node->First();
    }
    const Row* AtLeast(const Key& key) const {
      if (children.empty()) {
        const auto row = RowFor(*this, key);
        return row == rows.end() ? nullptr : &*row;
      }
      for (auto child = ChildFor(*this, key); child != children.end(); ++child) {
        if (const Row* row = child->node->AtLeast(key)) return row;
      }
      return nullptr;
    }
    // Moves the upper half into a new node and returns it.
    Child SplitOff() {
      Ref<Node> upper(new Node{0, UpperHalf(rows), UpperHalf(children)});
      return {children.empty() ? KeyOf()(upper->rows[0]) : upper->children[0].least,
              std::move(upper)};
    }
  };

  static auto RowFor(auto& leaf, const Key& key) {
    if constexpr (!std::is_integral_v<Key>) {  // a comparison costs more than a wrong branch
      return std::partition_point(leaf.rows.begin(), leaf.rows.end(),
                                  [&key](const Row& row) { return KeyOf()(row) < key; });
    }
    auto row = leaf.rows.begin();
    while (row != leaf.rows.end() && KeyOf()(*row) < key) ++row;
    return row;
  }
  static auto ChildFor(auto& node, const Key& key) {
    if constexpr (!std::is_integral_v<Key>) {
      return std::partition_point(node.children.begin() + 1, node.children.end(),
                                  [&key](const Child& child) { return !(key < child.least); }) -
             1;
    }
    auto child = node.children.end() - 1;
    while (child != node.children.begin() && key < child->least) --child;
    return child;
  }
  template <class List>
  static List UpperHalf(List& all) {
    const auto middle = all.begin() + std::ssize(all) / 2;
    List upper(middle, all.end());
    all.erase(middle, all.end());
    return upper;
  }
  static Node& Own(Ref<Node>& node) {
    if (!node.unique()) node = Ref<Node>(new Node{0, node->rows, node->children});
    return *node;
  }
  // Nodes are never merged. A node that becomes empty is removed.
  static void EraseIn(Ref<Node>& shared, const Key& key) {
    Node& node = Own(shared);
    if (node.children.empty()) {
      node.rows.erase(RowFor(node, key));
    } else {
      const auto child = ChildFor(node, key);
      EraseIn(child->node, key);
      if (!child->node) node.children.erase(child);
    }
    if (node.rows.empty() && node.children.empty()) shared = {};
  }

  Ref<Node> root_;
  std::size_t size_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_SHARED_ROWS_H_
