/** Configuration files in the brief, and requests to a provider. */
export const briefSettingTexts = {
  'a long brief is shortened to fit a context of {0} tokens, so the model may miss the cause':
    '긴 브리프는 {0} 토큰의 컨텍스트에 맞게 줄어들므로 모델이 원인을 놓칠 수 있습니다',
  'give the server a context of 16384 tokens or more (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len), and set llm.contextTokens to it':
    '서버의 컨텍스트를 16384 토큰 이상으로 늘리고 (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len) llm.contextTokens를 그 값으로 설정하세요',
};
