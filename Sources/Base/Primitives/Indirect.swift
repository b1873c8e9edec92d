/// Keeps a property on the heap, as `indirect` does with a case.
///
/// For what is large and seldom written, in a value that is often copied: a copy then counts one reference, and not one for
/// each string and array in it.
@propertyWrapper
public struct Indirect<Value: Sendable>: Sendable {
    @usableFromInline
    final class Box: Sendable {
        @usableFromInline let value: Value

        @inlinable
        init(_ value: Value) { self.value = value }
    }

    @usableFromInline var box: Box

    /// Begins with a value.
    @inlinable
    public init(wrappedValue: Value) { box = Box(wrappedValue) }

    /// Whether one is an unchanged copy of the other.
    @inlinable
    public func sharesStorage(with other: Indirect) -> Bool { box === other.box }

    /// The value; each write allocates.
    @inlinable
    public var wrappedValue: Value {
        _read { yield box.value }
        set { box = Box(newValue) }
    }
}
