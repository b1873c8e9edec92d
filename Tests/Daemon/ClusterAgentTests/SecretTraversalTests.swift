import ClusterModel
import Primitives
import Testing

struct SecretTraversalTests {
    /// The paths of the secrets that are not masked, by reflection.
    private func exposed(in value: Any, at path: String = "") -> [String] {
        if let secret = value as? Secret { return secret == .masked ? [] : [path] }
        return Mirror(reflecting: value).children.flatMap { exposed(in: $0.value, at: "\(path)/\($0.label ?? "")") }
    }

    @Test
    func `Every Secret that a configuration can hold is visited`() throws {
        let samples = try Sampler.samples(of: ClusterConfiguration.self)
        #expect(Set(exposed(in: samples)).count >= 4)
        for sample in samples {
            #expect(exposed(in: sample.maskingSecrets()) == [], "add the field to SecretTraversal")
        }
    }
}
